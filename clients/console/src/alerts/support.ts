import { useDuty } from '../duty/store'
import { muster } from '../groups/muster'
import { i18n } from '../i18n'
import { takeAlert } from '../matter/deeds'
import { inBook } from '../record/find'
import { useRecord } from '../record/store'
import { isElsewhere } from '../sites/person'
import { attempt } from '../ui/fault'
import type { Alert, Group, Num } from '../wire/types'
import { useAlerts } from './store'

const { t } = i18n.global

/** The group of an alert's sender and the teams that were sent to them. */
export const supportOf = (alert: Alert): Group | undefined => useRecord().groupList.find((g) => g.alert === alert.id)

/** The open alert whose sender a person was sent to help. */
export const helpedBy = (unit: Num): Alert | undefined =>
  useAlerts().open.find((a) => useRecord().members.has(`${supportOf(a)?.number}/${unit}`))

/** Names people by their organisations, each with a count. */
export function teamNames(units: Num[]): string {
  const record = useRecord()
  const teams = units.map((unit) => record.units.get(unit)?.org?.split('/').at(-1) || record.nameOf(unit))
  return [...new Set(teams)]
    .map((name) => t('alerts.team', { name, n: teams.filter((x) => x === name).length })).join('、')
}

/** Puts helpers into a group with an alert's sender, and takes the alert. Returns that group. */
export async function sendSupport(alert: Alert, name: string, helpers: Num[]): Promise<Num> {
  const group = await muster(name, [alert.unit, ...helpers], alert.id)
  void attempt(() => takeAlert(alert))
  const teams = teamNames(helpers.filter((unit) => !isElsewhere(unit) && !inBook(unit)))
  const text = t('alerts.support_logged', { who: useRecord().nameOf(alert.unit), teams })
  if (teams) void attempt(() => useDuty().write(text))
  return group
}
