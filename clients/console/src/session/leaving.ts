/** The work that a log-out waits for. The desk adds its own here, so that a phone loads none of the desk's texts. */
export const beforeLogOut = new Set<() => Promise<unknown>>()
