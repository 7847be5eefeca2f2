/** What the open page requests in a minute. The dashboard's tests compare it with the real page. */
export const POLLS = {
  overview: { "/overview?counts=cached": 12, "/me": 1, "/metrics?step=minute": 4 },
  events: {
    "/overview?counts=cached": 12,
    "/me": 1,
    "/events": 12,
    "/jobs?limit=10": 12,
    "/event-types": 1,
  },
} as const;
