import type { Precedence } from '../wire/types'

/** The precedences from the highest, which is also the order of a site's queues. */
export const precedences: Precedence[] = ['flash-override', 'flash', 'immediate', 'priority', 'routine']
