// The local system has no IAM. This stands in for a role that lacks a permission.
import { ClientRequest } from "node:http";
import { report } from "./carrier.ts";

/** Fails each request of the AWS SDK that names one of these tables or keys, while `denied/NAME` has a fault. */
export function denyOnFault(...names: string[]): void {
  const { end } = ClientRequest.prototype;
  ClientRequest.prototype.end = function (this: ClientRequest, ...args: unknown[]) {
    const [body] = args;
    const text = String(body instanceof Uint8Array ? Buffer.from(body) : body);
    const name = names.find((candidate) => text.includes(`"${candidate}"`));
    if (name === undefined) return Reflect.apply(end, this, args);
    const denial = Object.assign(new Error("The role is not authorized"), { name: "AccessDeniedException" });
    void report(`denied/${name.replace(" ", "_")}`).then((fault) => (fault ? this.destroy(denial) : Reflect.apply(end, this, args)));
    return this;
  };
}
