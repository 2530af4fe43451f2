import type { Event } from '../wire/types'

/** Whether only a node without a quorum has this event. The site tells of the same thing again when it has it. */
export const isProvisional = ({ seq }: Pick<Event, 'seq'>): boolean => seq >= 2 ** 52
