import { MAX_FILE } from './upload'

/** The text key for why a file can't be sent. */
export type Obstacle = 'folder' | 'empty_file' | 'too_large'
/** A file for a message. */
export interface Given { file: File; obstacle?: Obstacle }

function obstacleOf(file: File, folder: boolean): Obstacle | undefined {
  if (folder) return 'folder'
  if (file.size === 0) return 'empty_file'
  return file.size > MAX_FILE ? 'too_large' : undefined
}
const checkFile = (file: File, folder = false): Given => ({ file, obstacle: obstacleOf(file, folder) })

/** Files from a file dialog. */
export const chosen = (files: Iterable<File> | null): Given[] => [...(files ?? [])].map((f) => checkFile(f))

/** Dropped or pasted files. A folder looks like a file there. */
export function brought(data: DataTransfer): Given[] {
  const items = [...(data.items ?? [])].filter((i) => i.kind === 'file')
  if (!items.length) return chosen(data.files)
  return items.flatMap((i) => { const file = i.getAsFile(); return file ? [checkFile(file, i.webkitGetAsEntry?.()?.isDirectory)] : [] })
}

/** Whether a paste contains files. Word and Excel add a picture to copied text; then the text is meant. */
export const pastesFiles = (data: DataTransfer): boolean =>
  data.files.length > 0 && !(data.types?.includes('text/html') && data.getData('text/plain').trim())
