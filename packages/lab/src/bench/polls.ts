/**
 * The requests that an open page of the dashboard makes in one minute, as counts by path. `RECENT`
 * stands for a time some seconds ago. The dashboard's tests compare these counts with the real
 * page.
 */
export const POLLS = {
  overview: {
    "/overview?counts=cached": 12,
    "/me": 1,
    "/metrics?step=minute": 4,
    "/event-summary": 4,
    "/event-expiry": 1,
  },
  events: {
    "/overview?counts=cached": 2,
    "/me": 1,
    "/event-summary": 1,
    "/events?include=undelivered": 1,
    "/events?from=RECENT": 11,
    "/jobs?limit=10": 12,
  },
} as const;
