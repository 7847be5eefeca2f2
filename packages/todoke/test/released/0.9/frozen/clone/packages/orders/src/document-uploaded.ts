import { defineEvent } from "todoke";
import * as z from "zod";

const name = z.string().min(1);

/** The fields of an S3 record that identify an upload. */
const S3ObjectCreated = z.object({
  s3: z.object({
    bucket: z.object({ name }),
    object: z.object({
      key: name,
      size: z.number().nonnegative().default(0),
      eTag: z.string().optional(),
      versionId: z.string().nullish(),
      sequencer: z.string().optional(),
    }),
  }),
});

/**
 * A document was uploaded to the orders' bucket. It writes no row and is only published.
 * Overwriting an object is a new event, so the id includes the version. A bucket without versions
 * sends null, "null" or nothing; S3's sequencer is used then.
 *
 * This id fits only uploads. docs/recipes/s3.md has one for tags, deletions and S3's other events.
 */
export const documentUploaded = defineEvent({
  type: "s3.ObjectCreated",
  schema: S3ObjectCreated,
  eventId: ({ s3: { bucket, object } }) => {
    const version = object.versionId === "null" ? undefined : object.versionId;
    return `s3://${bucket.name}/${object.key}#${version || object.sequencer || object.eTag || ""}`;
  },
  // Request ids and times differ between two messages about one upload; `s3` does not.
  identity: (record) =>
    record && typeof record === "object" && "s3" in record ? (record.s3 ?? null) : null,
  notify: ({ s3: { bucket, object } }) => ({
    subject: "Order document uploaded",
    body: { bucket: bucket.name, key: object.key, size: object.size },
  }),
});
