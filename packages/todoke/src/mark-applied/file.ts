import { readFile } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { messageOf, UsageError } from "@todoke/local/base/usage-error";
import { decodeFile } from "@todoke/local/commands/text-file";

/**
 * Reads a user's text file, or stdin for `-`. It never replaces a character.
 *
 * @param name the file's name in messages
 * @param encoding if undefined, it is detected
 * @param onNote is called if the encoding was inferred from the text
 * @throws UsageError
 */
export async function readText(
  file: string,
  name: string,
  encoding: string | undefined,
  onNote: (note: string) => void,
): Promise<string> {
  const bytes = await (file === "-" ? buffer(process.stdin) : readFile(file)).catch((error) => {
    throw new UsageError(`${name} cannot be read: ${messageOf(error)}`);
  });
  if (PACKED_SIGNATURES.some((start) => bytes.toString("hex", 0, 4).startsWith(start))) {
    throw new UsageError(`${name} is a workbook or is compressed. Export it as CSV, or unpack it.`);
  }
  return decodeFile(name, bytes, encoding, onNote);
}

/** The first bytes of xlsx or zip, of xls, and of gzip. */
const PACKED_SIGNATURES = ["504b0304", "d0cf11e0", "1f8b"];
