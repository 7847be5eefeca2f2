import { asObject } from "@todoke/core/base/object";
import { defineEvent } from "@todoke/core/definition/event";
import { createConsumer } from "@todoke/lambda/create-consumer";

// Todoke without Zod and ElectroDB. Like the pattern by hand, it loads no library but the AWS SDK,
// and sends the same update. So the difference between the two is Todoke's own cost.

interface CounterRaised {
  readonly id: string;
  readonly counter: string;
  readonly by: number;
}

/** @see https://standardschema.dev */
interface Schema<Payload> {
  readonly "~standard": {
    readonly version: 1;
    readonly vendor: string;
    readonly types?: { readonly input: Payload; readonly output: Payload };
    validate(payload: unknown): { value: Payload } | { issues: { message: string }[] };
  };
}

/** The same checks as in `counter-schema.ts`. The pattern by hand checks nothing. */
const schema: Schema<CounterRaised> = {
  "~standard": {
    version: 1,
    vendor: "lab",
    validate(payload) {
      const { id, counter, by } = asObject(payload);
      return typeof id === "string" && typeof counter === "string" && Number.isSafeInteger(by)
        ? { value: { id, counter, by: Number(by) } }
        : { issues: [{ message: "Expected the strings id and counter, and the integer by" }] };
    },
  },
};

const counterRaised = defineEvent({
  type: "counter.raised",
  schema,
  eventId: ({ id }) => id,
  write: ({ counter, by }) => [
    {
      Update: {
        TableName: "Things",
        Key: { id: counter },
        UpdateExpression: "ADD #total :by",
        ExpressionAttributeNames: { "#total": "total" },
        ExpressionAttributeValues: { ":by": by },
      },
    },
  ],
  notify: ({ by }) => ({ body: { by } }),
});

export const handler = createConsumer({ events: [counterRaised] });
