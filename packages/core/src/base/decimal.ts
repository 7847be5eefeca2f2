// Works on numbers that are written as text. JSON and DynamoDB allow more digits than a double has,
// and several spellings of one number.

/**
 * @returns a number's digits without zeros at either end, and the power of ten of the last digit:
 * `1.50` gives `["15", -1]`
 */
export function toSignificantDigits(number: string): [digits: string, power: number] {
  const [mantissa = "", exponent = "0"] = number.toLowerCase().replace(/^[+-]/, "").split("e");
  const [whole = "", fraction = ""] = mantissa.split(".");
  const digits = `${whole}${fraction}`.replace(/^0+/, "");
  const trimmed = digits.replace(/0+$/, "");
  if (trimmed === "") return ["", 0];
  return [trimmed, Number(exponent) - fraction.length + digits.length - trimmed.length];
}

/** One text for all spellings of a number: `0.00000025`, `2.5e-7` and `2.50E-7` give `25e-8`. */
export function normalizeNumber(number: string): string {
  const [digits, power] = toSignificantDigits(number);
  return digits === "" ? "0" : `${number.startsWith("-") ? "-" : ""}${digits}e${power}`;
}

/**
 * A number as a whole count of its smallest unit: with two decimals, `1.5` gives 150.
 *
 * @returns undefined if the text is not a number, or has too many digits before or after the point
 */
export function toFixedPoint(
  number: string | undefined,
  { wholeDigits, decimals }: { readonly wholeDigits: number; readonly decimals: number },
): bigint | undefined {
  if (number === undefined || !/^-?\d+(\.\d+)?(e[+-]?\d\d?)?$/i.test(number)) return undefined;
  const [digits, power] = toSignificantDigits(number);
  if (power < -decimals || digits.length + power > wholeDigits) return undefined;
  const units = BigInt(digits) * 10n ** BigInt(power + decimals);
  return number.startsWith("-") ? -units : units;
}

/** The reverse of {@link toFixedPoint}, without an exponent. */
export function fromFixedPoint(units: bigint, decimals: number): string {
  const digits = String(units < 0n ? -units : units).padStart(decimals + 1, "0");
  const text = `${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`.replace(/\.?0*$/, "");
  return units < 0n ? `-${text}` : text;
}
