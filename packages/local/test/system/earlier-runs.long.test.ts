import { SendMessageCommand } from "@aws-sdk/client-sqs";
import { startWhole } from "@todoke/testing/app/whole";
import { expect, test } from "vitest";
import { stateDirectory } from "./command.ts";

test("a start with FIFO warns of the messages that wait in the standard queue", async () => {
  const problems: string[] = [];
  const onProblem = (problem: string) => void problems.push(problem);
  const settings = { stateDirectory: await stateDirectory(), fresh: false, onProblem };
  const { system, stop } = await startWhole(settings);
  const message = { QueueUrl: system.messaging.events.url, MessageBody: "{}", DelaySeconds: 900 };
  await system.clients.sqs.send(new SendMessageCommand(message)).finally(stop);
  await (await startWhole({ ...settings, fifo: true })).stop();
  expect(problems).toEqual([expect.stringContaining("its standard queue still has messages (1)")]);
});
