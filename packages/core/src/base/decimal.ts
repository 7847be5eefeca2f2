// Numbers as texts. JSON and DynamoDB have more digits than a double, and several spellings of one number.

/** @returns a number's digits without zeros at either end, and the power of ten of the last */
export function significant(number: string): [digits: string, power: number] {
  const [mantissa = "", exponent = "0"] = number.toLowerCase().replace(/^[+-]/, "").split("e");
  const [whole = "", fraction = ""] = mantissa.split(".");
  const digits = `${whole}${fraction}`.replace(/^0+/, "");
  const kept = digits.replace(/0+$/, "");
  if (kept === "") return ["", 0];
  return [kept, Number(exponent) - fraction.length + digits.length - kept.length];
}

/** One text for all spellings of a number: `0.00000025`, `2.5e-7` and `2.50E-7` give `25e-8`. */
export function normalNumber(number: string): string {
  const [digits, power] = significant(number);
  return digits === "" ? "0" : `${number.startsWith("-") ? "-" : ""}${digits}e${power}`;
}
