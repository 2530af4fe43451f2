import type { Alert } from '../wire/types'

/** An alert with the key that raised it. first: when it was first pressed, if that raised an earlier alert. */
type KeyAlert = Alert & { first?: number; device?: string }

/** When the person first called for help, also if a dispatcher had taken that call. */
export const firstPress = (a: KeyAlert): number => a.first ?? a.raised

export const fromPhone = (a: KeyAlert): boolean => !!a.device?.startsWith('phone ')

/** Whether the alert was raised at a field terminal of this site. Other sites' alerts don't name their device. */
export const fromTerminal = (a: KeyAlert): boolean => a.device === 'terminal'
