import type { Attachment, Precedence } from '../wire/types'

/** An attachment of an unfinished message, uploading or complete. */
export interface Item { key: number; file: File; sent: number; retrying: boolean; done?: Attachment; error?: string; abort: AbortController }
/** An unfinished message. refused: why the server didn't take it. */
export interface Writing { text: string; precedence: Precedence; sign: boolean; real: boolean; lifetime: number; items: Item[]; refused: string }

export const blank = (text = ''): Writing => ({ text, precedence: 'routine', sign: false, real: false, lifetime: 0, items: [], refused: '' })
export const isBlank = (w: Writing): boolean => !w.text.trim() && !w.items.length

/** The limit of a message's length, counted in the same way as on the server. */
export const MAX_TEXT = 8192
export const characters = (text: string): number => [...text].length

let next = 1
export const itemOf = (file: File): Item => ({ key: next++, file, sent: 0, retrying: false, abort: new AbortController() })
