/** Reports to the test. @returns the fault that the test has given this path */
export async function report(path: string, body: object = {}): Promise<string | undefined> {
  const response = await fetch(`${process.env.CARRIER_URL}/${path}`, { method: "POST", body: JSON.stringify(body) });
  const answer = await response.text();
  return response.ok ? undefined : answer;
}
