import type { DynamoDBClient } from "@aws-sdk/client-dynamodb";
import type { SNSClient } from "@aws-sdk/client-sns";

type Command = Parameters<DynamoDBClient["send"]>[0];

/**
 * Lets a client use `cacheMiddleware` for calls that have an abort signal.
 *
 * The SDK ignores that setting for a call with options, and builds its middleware again. All of
 * Todoke's calls have a signal, and the rebuilding is a tenth of a single event's CPU time. So the
 * signal is taken out of the options, and a last middleware passes it to the request handler.
 *
 * @param client created with `cacheMiddleware: true`
 */
export function withCachedMiddleware<Client extends DynamoDBClient | SNSClient>(
  client: Client,
): Client {
  // Both clients extend one base class. They differ in the types of their commands, which are not
  // read here.
  const base = client as DynamoDBClient;
  const signals = new WeakMap<object, AbortSignal>();
  base.middlewareStack.add(
    (next) => (args) => {
      const abortSignal = signals.get(args.input);
      return abortSignal
        ? base.config.requestHandler.handle(args.request, { abortSignal })
        : next(args);
    },
    { step: "deserialize", priority: "low" },
  );

  function send(command: Command, options: { readonly abortSignal?: AbortSignal } = {}) {
    // The cache has one chain for each kind of command, and would skip this one's own middleware.
    if (command.middlewareStack.identify().length > 0) return base.send(command, options);
    const { abortSignal } = options;
    if (abortSignal === undefined) return base.send(command);
    signals.set(command.input, abortSignal);
    return new Promise((resolve, reject) => {
      // The SDK may be pausing between two attempts. The caller must not wait for that.
      const abort = () => reject(new DOMException("Request aborted", "AbortError"));
      abortSignal.addEventListener("abort", abort);
      base
        .send(command)
        .finally(() => abortSignal.removeEventListener("abort", abort))
        .then(resolve, reject);
    });
  }
  return Object.create(client, { send: { value: send } });
}
