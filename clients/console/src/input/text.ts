// Reads text as people type, paste and copy it. The server has the same functions in fusion/input. The cases
// in its testdata/cases.json test both.

/** Characters that look like an ASCII character, or are on the same key of a Chinese keyboard. */
const lookAlikes: [string, string][] = [
  ['“”„″〃', '"'], ['‘’‚′´`ʹʼ', "'"], ['，、', ','], ['；', ';'], ['：∶', ':'], ['。．·', '.'], ['‐‑‒–—―−﹣ー', '-'],
  ['【〔〈《', '('], ['】〕〉》', ')'], ['º˚∘⁰', '°'],
]
const ascii = new Map(lookAlikes.flatMap(([from, to]) => [...from].map((c) => [c, to] as const)))

/** Replaces every kind of white space by one blank and removes invisible characters. */
export function visible(text: string): string {
  // U+0085 (next line), U+2800 (blank Braille) and U+3164 (Hangul filler) look blank, but \s misses them.
  return text.replace(/[\s\u0085\u2800\u3164]+/gu, ' ').replace(/[\p{Cf}\p{Cc}\p{Variation_Selector}]/gu, '').replace(/ +/g, ' ').trim()
}

/** Like visible(), and turns full-width forms and look-alikes into ASCII. For numbers and codes, not for prose. */
export function plain(text: string): string {
  // Unicode's full-width forms lie 0xfee0 above their ASCII characters.
  const toASCII = (c: string) => ascii.get(c) ?? (c >= '！' && c <= '～' ? String.fromCharCode(c.charCodeAt(0) - 0xfee0) : c)
  return [...visible(text)].map(toASCII).join('').trim()
}

/** Like plain(), but without white space. For keys and cards that mail and chat programs break into lines. */
export const compact = (text: string): string => plain(text).replaceAll(' ', '')

/** A name without the blanks that only align Chinese characters: 张　三 becomes 张三. */
export const cleanName = (text: string): string => visible(text).replace(/(\p{Script=Han}) (?=\p{Script=Han})/gu, '$1')

/** The characters to dial for a telephone number in any notation, or ''. */
export function telephone(text: string): string {
  const withDecimals = /^(\d+)\.0{1,3}$/.exec(compact(text)) // a spreadsheet's number format adds decimals
  const number = plain(withDecimals?.[1] ?? text)
    .replace(/^(tel|callto|phone)\s*:\s*/i, '')
    .replace(/^(\+\s*\d{1,3}[\s-]*)\(0\)/, '$1') // the "(0)" after a country code
    .replace(/[ \-()./_~]/g, '')
  return /^\+?[0-9*#]{1,20}$/.test(number) ? number : ''
}

/** The digits of a unit's, group's or position's number, with leading zeros, or ''. */
export function digits(text: string): string {
  const number = compact(text)
  const withDecimals = /^(\d+)\.0+$/.exec(number) // a spreadsheet's number format adds decimals
  return withDecimals?.[1] ?? (/^\d[\d-]*$/.test(number) ? number.replaceAll('-', '') : '')
}

/** A one-time code without the separator that authenticators show. */
export const code = (text: string): string => compact(text).replaceAll('-', '')

/** The length of a text in octets of UTF-8. */
export const octetsOf = (text: string): number => new TextEncoder().encode(text).length

/**
 * A file name without control characters, at most this many octets long. The extension is kept. A Chinese
 * name from Windows, whose limit is in characters, can be too long for Linux, whose limit is in octets.
 */
export function fileName(name: string, octets = 255): string {
  const clean = name.replace(/\p{Cc}/gu, '')
  if (octetsOf(clean) <= octets) return clean
  const found = /\.[^.]*$/.exec(clean)?.[0] ?? ''
  const extension = octetsOf(found) > 16 ? '' : found // anything longer is part of the name
  const stem = [...clean.slice(0, clean.length - extension.length)]
  while (octetsOf(stem.join('') + extension) > octets) stem.pop()
  return stem.join('') + extension
}
