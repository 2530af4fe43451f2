import { plain, telephone } from '../input/text'

/** Finds the one telephone number in copied text such as 张三 138 5771 2345, or gives ''. */
export function outsideNumber(text: string): string {
  const whole = telephone(text)
  if (whole) return whole
  const found = plain(text).match(/[+(]*\d[\d() -]{5,}\d/g) ?? []
  return found.length === 1 ? telephone(found[0]) : ''
}
