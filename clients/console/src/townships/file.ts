import { save } from '../wire/http'

/** Saves a code or a reply for a stick. */
export function saveText(text: string, name: string): void {
  save(URL.createObjectURL(new Blob([text, '\n'], { type: 'text/plain' })), name)
}
