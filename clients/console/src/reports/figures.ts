import { i18n } from '../i18n'

/** People in danger come first, since a narrow row cuts the end off. */
const FIGURES = ['trapped', 'missing', 'injured', 'dead', 'moved'] as const

/** Puts the figures that aren't zero into words, such as 被困 5. */
export const figuresOf = ({ figures = {} }: { figures?: Record<string, number> }): string[] =>
  FIGURES.filter((key) => figures[key]).map((key) => `${i18n.global.t(`reports.form.count.${key}`)} ${figures[key]}`)
