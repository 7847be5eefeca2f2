import { denyOnFault } from "./role.ts";

denyOnFault("redrive_result", "handled check");
