import type { Alert } from '../wire/types'

/**
 * The time of the first press of the emergency key, even if the alert has since been taken and raised again.
 */
export const firstPress = (a: Alert): number => a.first ?? a.raised

export const pressesOf = (a: Alert): number => a.presses ?? 1

/** The presses that this desk shows. An end names them, so that it can't clear another one. */
export const seenOf = (a: Alert) => ({ press: a.gathered?.at(-1) ?? a.id, presses: pressesOf(a) })

export const fromPhone = (a: Alert): boolean => !!a.device?.startsWith('phone ')

/** Whether the alert was raised at a field terminal of this site. Other sites' alerts don't name their device. */
export const fromTerminal = (a: Alert): boolean => a.device === 'terminal'

/** Whether the alert is from a device that has lost its log-in, and so gets no answer. */
export const fromEndedDevice = (a: Alert): boolean => !!a.device?.startsWith('ended ')
