// Event definitions and the consumer. The SST component is in `todoke/sst`.

export * from "@todoke/core";
export type { AllowUndefined, InCall, OrInCall } from "@todoke/core/base/in-call";
export {
  type ConsumerHandler,
  type ConsumerOptions,
  createConsumer,
} from "@todoke/lambda/create-consumer";
