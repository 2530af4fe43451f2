import { telephone, plain } from '../input/text'
import type { Num } from '../wire/types'

/** The server's table from dialled digits, with and without the outside prefix, to emergency numbers. */
export type EmergencyTable = Record<string, string> | undefined

/** The emergency number that typed text reaches, even if somebody here has the same short number. */
export function emergencyNumber(text: string, table: EmergencyTable): string | undefined {
  // Commas and a closing # are ignored: "9,110#" is looked up as "9110".
  return table?.[telephone(plain(text).replaceAll(',', '')).replace(/#+$/, '')]
}

/**
 * A number can be dialled in full (10110) or short, without its site (110). It is shadowed if one form,
 * `digits`, reaches an emergency number. `instead` is the other form.
 */
export interface Shadow { digits: string; emergency: string; instead: string }
export function shadowOf(number: Num | undefined, table: EmergencyTable): Shadow | undefined {
  if (!number || !table) return undefined
  const [full, short] = [String(number), String(number % 10000)]
  for (const [digits, instead] of [[short, full], [full, short]] as const) {
    const emergency = table[digits]
    if (emergency) return { digits, emergency, instead }
  }
  return undefined
}

/** The text key for an emergency number's common name. */
export const emergencyName = (number: string): string => `emergency_numbers.${['110', '119', '120', '122'].includes(number) ? `n${number}` : 'other'}`
