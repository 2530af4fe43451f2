import type { WarningColour } from '../wire/types'

/** The colours that a writer may choose, from the mildest. */
export const colours = ['blue', 'yellow', 'orange', 'red'] as const satisfies WarningColour[]

export const textFields = ['headline', 'description', 'instruction', 'short', 'spoken'] as const
export type Texts = Record<(typeof textFields)[number], string>
