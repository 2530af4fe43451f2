import { marked } from '../plans/marked'

/** A picture says only whether something belongs to an exercise, not to which. */
export const withMark = (thing: { exercise?: boolean }, text: string): string =>
  marked({ exercise: thing.exercise ? '-' : '' }, text)
