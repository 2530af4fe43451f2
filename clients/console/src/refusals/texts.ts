// Texts of the reasons that no page's folder words itself, and of the facts that go with a refusal.
import * as outlets from '../gateways/outlet_texts'
import { duty } from './duty_texts'
import { files } from './files_texts'
import { people } from './people_texts'
import { requests } from './requests_texts'
import { sites } from './sites_texts'
import { textsOf } from './table'
import { talk } from './talk_texts'
import { warnings } from './warnings_texts'

const tables = [duty, files, people, requests, sites, talk, warnings]

export const zh = {
  reason: { ...outlets.zh.failure, ...textsOf(tables, 0) },
  refusal: {
    unknown: '原因不明，请刷新页面后重试', proxy: '服务器或其前面的代理没有正常答复（HTTP {status}）',
    press_again: '服务器没有应答，不确定是否已发出。请再按一次，不会重复发送',
    check_first: '服务器没有应答，不确定是否已发出。请先核实，再决定是否重发',
    with: '{text}（{facts}）', comma: '，',
    line: '第 {x} 行', step: '第 {x} 步', site: '站点 {x}', number: '号码 {x}', node: '节点 {x}', key: '配置项 {x}', value: '“{x}”',
    limit: '上限 {x}', unit: { KB: '{x} KB', MB: '{x} MB', days: '{x} 天', hours: '{x} 小时', minutes: '{x} 分钟' },
    file: {
      unknown_key: '没有这个配置项', tab: '行首有制表符，请改用空格缩进', wide: '有全角空格或中文标点，请改为半角',
      fence: '有聊天软件加上的反引号，请删除这一行', empty: '文件是空的或已损坏，请从副本恢复',
      unreadable: '读不到配置文件，请检查它是否存在及其权限', missing: '它指定的文件或设备不存在，或无权读取',
      port: '端口已被占用', twice: '写了两次', number: '这里须填数字', rehearsal: '这是恢复演练的副本，不加载网关',
      syntax: '格式不对，请检查缩进、冒号和取值', wrong: '设置有误',
    },
  },
}

export const en: typeof zh = {
  reason: { ...outlets.en.failure, ...textsOf(tables, 1) },
  refusal: {
    unknown: 'The cause is unknown to this page. Reload it and try again',
    proxy: 'The server, or a proxy before it, gave no proper answer (HTTP {status})',
    press_again: 'The server did not answer, so it may or may not be sent. Press again: it is never sent twice',
    check_first: 'The server did not answer, so it may or may not be sent. Check before you send it again',
    with: '{text} ({facts})', comma: ', ',
    line: 'line {x}', step: 'step {x}', site: 'site {x}', number: 'number {x}', node: 'node {x}', key: 'key {x}',
    value: '“{x}”',
    limit: 'limit: {x}', unit: { KB: '{x} KB', MB: '{x} MB', days: '{x} d', hours: '{x} h', minutes: '{x} min' },
    file: {
      unknown_key: 'There is no such key', tab: 'The line begins with a tab. Indent it by blanks',
      wide: 'A wide blank or Chinese punctuation must be replaced', fence: 'Take out the line of backticks',
      empty: 'The file is empty or damaged. Restore it from a copy',
      unreadable: 'The file can’t be read. Check that it is there, and its rights',
      missing: 'The file or device that it names is missing, or may not be read', port: 'The port is in use',
      twice: 'It is there twice', number: 'A number is wanted',
      rehearsal: 'This is the rehearsal of a restore, which loads no gateways',
      syntax: 'The form is wrong. Check indentation, colons and the value', wrong: 'The setting is wrong',
    },
  },
}
