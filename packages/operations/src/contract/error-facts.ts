// The facts of an error that every role gets. Cards and alerts decide by these, and not by its text.
import { z } from "@hono/zod-openapi";
import {
  type ErrorFacts,
  errorCases,
  OWN_CLASS,
  parseErrorClass,
  storedRefusalStates,
} from "@todoke/core/base/error-facts";
import { formatShortError } from "./causes.ts";
import { PublicText, type Shorten } from "./visibility.ts";

const OF_ONE = "In a cause, a group or a subscriber, this is true of at least one notification.";

export const ErrorFields = z.object({
  error_case: z
    .enum([...errorCases, "table_inaccessible"])
    .optional()
    .describe(
      "`unconfirmed_subscription`: the message is SNS's request to confirm a subscription. " +
        "`may_be_committed`: an earlier delivery has probably committed the rows in Postgres. " +
        "`crashed`: the subscriber crashed or timed out. " +
        "`timed_out`: `error_function` did not finish in time. " +
        "`handler_late`, `handler_back`: a missed notification had no handler at the time, which may have been meant. " +
        "`missed_again`: it was sent again, and has still no receipt. " +
        "`rerun_missed`: a job was to run it again, and it has no new receipt. `rerun_expired`: the same, and its event has expired, so it cannot be sent. " +
        "`only_in_postgres`: Postgres has a receipt with other content, and the inbox does not know the id. " +
        "`other_timer`: a timer for another time has used the id of this timer's event. " +
        "`due_event`: a timer has sent the event, and no producer. " +
        "`commit_too_old`: the proof of the producer's commit may have been deleted. " +
        "`table_inaccessible`: a table does not exist, or access to it is denied.",
    ),
  error_function: PublicText.optional().describe(
    "The function of the app that has failed, such as `load()` or `transaction()`.",
  ),
  error_class: PublicText.optional().describe(
    "With `error_function`: the error's class, if it has a name such as `TypeError`, or is one of Todoke's.",
  ),
  sender: PublicText.optional().describe(
    "Of dead letters that are follow-ups: the `name` of the subscriber that has sent them, if it is the likely cause.",
  ),
  stored_refusal: z
    .enum(storedRefusalStates)
    .optional()
    .describe(
      "A subscriber's `once` has thrown a refusal that this or an earlier attempt has stored. " +
        "`kept`: each later attempt gets it too. " +
        "`kept_for_fallback`: it is kept until Postgres has committed or refused the handler's fallback. " +
        "`removed`: the next attempt tries the rows again. " +
        "`erased`: an admin has erased it, so the notification can never finish. " +
        OF_ONE,
    ),
  stored_result: z
    .literal(true)
    .optional()
    .describe(
      `A subscriber's \`remember\` has returned the result of an earlier attempt. ${OF_ONE}`,
    ),
});
export type ErrorFields = z.infer<typeof ErrorFields>;

/** The app can give an error any name, such as a customer's. */
const PUBLIC_CLASS = /^([A-Z][a-z]+)*Error\b/;

/** What a subscriber's attempt has got from an earlier one. */
export type EarlierAttempt = Pick<ErrorFields, "stored_refusal" | "stored_result">;

export const toEarlierAttempt = ({
  stored_refusal,
  stored_result,
}: ErrorFacts = {}): EarlierAttempt => ({
  ...(stored_refusal && { stored_refusal }),
  ...(stored_result && { stored_result }),
});

export const toErrorFields = (facts: ErrorFacts = {}): ErrorFields => ({
  error_case: facts.case,
  error_function: facts.function,
  error_class:
    facts.function && (facts.class?.match(PUBLIC_CLASS) ?? facts.class?.match(OWN_CLASS))?.[0],
  ...(facts.sender && { sender: facts.sender }),
  ...toEarlierAttempt(facts),
});

/**
 * Viewers get the function and the class, or nothing if no function has failed. They never get the
 * stored message: redaction cannot find what `load` has fetched, or a value that is a field's name.
 */
export const toFunctionAndClass: Shorten = (_, siblings) => {
  const { error_function, error_case } = siblings;
  if (error_function === undefined) return undefined;
  return error_case === "timed_out"
    ? `${error_function} failed: It did not finish in time`
    : formatShortError(siblings);
};

/** Viewers get the class. The text of a crash is all ours, so they get the whole of it. */
export const toClass: Shorten = (error, { error_case }) =>
  error_case === "crashed" ? error : parseErrorClass(error);
