/** The supplies that a report's form asks about, and the answers that it offers. */
export const supplies = ['communication', 'power', 'road', 'water'] as const
export const supplyStates = ['works', 'partly', 'cut'] as const
