/** Whether Enter selects the first result. The Enter that ends a word in an input method (pinyin) doesn't. */
export const picks = (e: KeyboardEvent, typed: string): boolean => !e.isComposing && typed.trim() !== ''
