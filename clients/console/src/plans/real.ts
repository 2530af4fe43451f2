import { useAlerts } from '../alerts/store'
import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { useMine } from '../warnings/mine'
import { useWarnings } from '../warnings/store'

const { t } = i18n.global as unknown as { t: (key: string, args?: Record<string, unknown>) => string }

/** The titles of the real warnings in force, the most urgent first. */
const realWarnings = (): string[] => useWarnings().inForce.filter((n) => !n.exercise).map((n) => n.title)

/** The open alerts, orders and warnings that belong to no exercise. */
export function realThings(): string[] {
  const record = useRecord()
  return [
    ...useAlerts().open.filter((a) => !a.exercise).map((a) => t('exercise.real_alert', { who: record.nameOf(a.unit) })),
    ...[...record.rollcalls.values()].filter((r) => !r.end && !r.exercise).flatMap((r) => r.order ?? []),
    ...new Set([...realWarnings(), ...useMine().open.filter((n) => !n.exercise).map((n) => n.title)]),
  ]
}

/** The first of a list, and how many there are. */
export const firstOf = (list: string[]): string =>
  (list.length > 1 ? t('exercise.real_more', { what: list[0], n: list.length }) : list[0] ?? '')
