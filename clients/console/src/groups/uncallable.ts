import { i18n } from '../i18n'
import { inBook, siteOf } from '../record/find'
import { useSession } from '../session/store'
import { nameWithSite } from '../sites/person'
import { toast } from '../ui/toast'
import type { Num } from '../wire/types'

const TIME_TO_READ_MS = 60e3

/** A call list reaches only this site's people. */
export const callable = (unit: Num): boolean => inBook(unit) || siteOf(unit) === useSession().site?.number

/** Tells the dispatcher who was meant but isn't on a call list. */
export function nameUncallable(meant: Num[], listed: Num[]): void {
  const names = meant.filter((unit) => !listed.includes(unit)).map((unit) => nameWithSite(unit)).join('、')
  if (names) toast(i18n.global.t('order.uncallable', { names }), 'error', TIME_TO_READ_MS)
}
