import { reactive } from 'vue'

export interface Toast { id: number; kind: 'info' | 'warn' | 'error'; text: string; undo?: () => void; detail?: string }
export const toasts = reactive<Toast[]>([])
let next = 1

/** Shows a short message for a moment. Anything that must not be missed is a row of the queue. */
export function toast(text: string, kind: Toast['kind'] = 'info', ms = kind === 'info' ? 4000 : 9000, undo?: () => void): number {
  const id = next++
  toasts.push({ id, kind, text, undo })
  if (toasts.length > 5) toasts.shift()
  setTimeout(() => dismiss(id), ms)
  return id
}

/** Shows a failure, with its raw text folded away. */
export function toastError(text: string, detail: string): void {
  toast(text, 'error')
  toasts[toasts.length - 1].detail = detail
}

export function dismiss(id: number): void {
  const i = toasts.findIndex((t) => t.id === id)
  if (i >= 0) toasts.splice(i, 1)
}
