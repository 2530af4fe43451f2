/**
 * For each of `letters`, the first character in pinyin order whose reading begins with it. A character's
 * initial is that of the last entry that doesn't sort after it. No reading begins with i, u or v.
 */
const first = [...'阿八嚓哒妸发旮哈讥咔垃麻拏噢妑七呥扨它穵夕丫帀']
const letters = 'abcdefghjklmnopqrstwxyz'
/** Surnames whose reading differs from that of the same character in words. */
const surnames: Record<string, string> = { 曾: 'z', 单: 's', 解: 'x', 仇: 'q', 查: 'z', 翟: 'z', 区: 'o', 朴: 'p', 盖: 'g', 缪: 'm', 覃: 'q', 员: 'y', 尉: 'w' }
const order = new Intl.Collator('zh-Hans-CN-u-co-pinyin')
const known = new Map<string, string>()

function initial(c: string): string {
  let letter = known.get(c)
  if (letter === undefined) {
    const at = /\p{Script=Han}/u.test(c) ? first.filter((f) => order.compare(f, c) <= 0).length - 1 : -1
    letter = at < 0 ? c.toLowerCase() : letters[at]
    known.set(c, letter)
  }
  return letter
}

/** The pinyin initials of a name: 张伟 is zw. */
export const initials = (name: string): string => [...name].map((c, i) => (i === 0 && surnames[c]) || initial(c)).join('')
