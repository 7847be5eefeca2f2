import * as z from "zod";

export const shapeOf = <const Type extends string>(type: Type) => ({ type, schema: z.object({ id: z.string().min(1) }), eventId: ({ id }: { id: string }) => id });
