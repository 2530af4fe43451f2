import { compact, plain } from '../input/text'
import type { Device, Radio } from '../wire/types'

// A radio is written as in the address book: 7012345 counts in every radio system, and PDT:7012345 in one.

const BEIDOU = '北斗'

export function partsOf(radio: string): { system: string; number: string } {
  const colon = radio.lastIndexOf(':')
  return { system: radio.slice(0, Math.max(0, colon)), number: radio.slice(colon + 1) }
}

/** The same with and without leading zeros, which spreadsheets drop. */
export function keyOf(radio: string): string {
  const { system, number } = partsOf(radio)
  return `${system}:${number.replace(/^0+/, '')}`
}

/** The digits that call a radio. */
export const digitsOf = (r: Radio): string => `${r.system}:${r.number}`

/** Whether a call's digits are a radio's. A telephone's have no colon. */
export const isRadio = (digits = ''): boolean => /^[^:]+:\d+$/.test(digits)

/** The radios in a typed list. The server reads the list itself, and refuses what isn't a radio. */
export function readRadios(text: string): string[] {
  return plain(text).split(/[;,|/]/).filter((one) => one.trim()).map((one) => {
    const { system, number } = partsOf(one)
    return [system.trim(), compact(number).replace(/\.0+$|-/g, '')].filter(Boolean).join(':')
  })
}

/** Whether typed text is a part of a radio's number. It may name a system, in which a bare number counts too. */
export function matchesRadio(radio: string, text: string): boolean {
  const [has, typed] = [partsOf(radio), partsOf(compact(text))]
  const inSystem = !typed.system || !has.system || compact(has.system).toLowerCase() === typed.system.toLowerCase()
  const digits = typed.number.replace(/^0+/, '')
  return inSystem && digits.length >= 3 && has.number.includes(digits)
}

/** Finds a radio of one of the systems in typed or copied text, such as 张三 <PDT:7012345>. Gives its digits, or ''. */
export function findRadio(text: string, systems: string[]): string {
  const [, before, number] = /^(.*):(\d[\d-]*)\D*$/.exec(compact(text)) ?? []
  const named = systems.filter((name) => before?.toLowerCase().endsWith(compact(name).toLowerCase()))
  const longest = named.sort((a, b) => b.length - a.length).at(0)
  return longest ? `${longest}:${number.replaceAll('-', '')}` : ''
}

/** Whether one of a person's devices is this radio. */
export function isDevice(r: Radio, d: Device): boolean {
  const isCard = partsOf(r.entry).system === BEIDOU
  if (!(d.kind === 'beidou' ? isCard : ['radio', 'adapter'].includes(d.kind))) return false
  if (!d.label) return d.kind === 'beidou' || !isCard // it is known only by having been heard
  const label = d.kind === 'radio' ? d.label : `${isCard ? BEIDOU : r.system}:${d.label}`
  return [r.entry, digitsOf(r), ...isCard ? [] : [r.number]].some((written) => keyOf(written) === keyOf(label))
}
