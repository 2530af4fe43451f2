import { counted } from '../i18n/plural'

// The words for the way and the wait on thin links. The console and the phone's page share them.
export const zh = {
  bearer: { wired: '有线', courier: '离线摆渡', trunk370: '370MHz' }, // the others come from wire/kinds
  in_line: (by: string, to: string, place: number) => `经${by}发往${to}，排第 ${place} 位`,
  minutes: (n: number) => `，约 ${n} 分钟`, hours: (n: number) => `，约 ${n} 小时`,
  silent: '，对方没有应答，时间无法估计',
  sent: (by: string, to: string, at: string) => `${at} 已通过${by}发往${to}，尚无回音`, again: '，正在重发',
  further: (to: string) => `到${to}的途中有一段只剩窄带链路，时间无法估计`,
  too_large: (by: string, to: string) => `内容太长，${by}传不了，网络恢复后才发往${to}`,
  precedence: (by: string, to: string) => `${by}只传更紧急的内容，网络恢复后才发往${to}`,
  dispatcher: (_by: string, to: string) => `值班员已暂缓，网络恢复后发往${to}`,
  more: (n: number) => `另有 ${n} 个站点也只剩窄带链路`,
  file: {
    whole: { photo: '照片', voice: '语音', other: '附件' }, small: { photo: '照片小图', voice: '低音质语音', other: '附件' },
    text: '文字',
    draft: {
      photo: '照片只传小图，排在所有文字之后，要多等几分钟或更久', voice: '语音只传低音质版，排在所有文字之后，要多等几分钟或更久',
      other: '照片、语音以外的附件现在传不了，网络恢复后才发出',
    },
    on_its_way: (what: string, way: string) => `${what}：${way}`,
    waiting: (what: string, to: string) => `${what}等待发往${to}`,
    arrived: (what: string, to: string) => `${to}已收到${what}，原件等网络恢复后再传`,
    needs_fast: (what: string, to: string) => `${what}现在传不了，网络恢复后才发往${to}`,
    no_program: (what: string, to: string) => `本站服务器缺少压缩程序，${what}要等网络恢复后才发往${to}`,
    unreadable: (what: string, to: string) => `${what}无法压缩，网络恢复后才发往${to}`,
  },
  sketch: { photo: '小图，原图未到', voice: '低音质，原声未到', cut: '低音质，只有前 1 分钟' },
}

export const en: typeof zh = {
  bearer: { wired: 'wire', courier: 'USB stick', trunk370: '370 MHz' },
  in_line: (by, to, place) => `by ${by} to ${to}, number ${place} in line`,
  minutes: (n) => `, about ${n} min`, hours: (n) => `, about ${n} h`,
  silent: '; it does not answer, so the time is unknown',
  sent: (by, to, at) => `sent by ${by} to ${to} at ${at}, no answer yet`, again: '; being repeated',
  further: (to) => `a thin link lies further along the way to ${to}; the time is unknown`,
  too_large: (by, to) => `too long for ${by}: goes to ${to} when the network is back`,
  precedence: (by, to) => `not urgent enough for ${by}: goes to ${to} when the network is back`,
  dispatcher: (_by, to) => `held back by a dispatcher: goes to ${to} when the network is back`,
  more: (n) => `${counted(n, 'more site')} on thin links only`,
  file: {
    whole: { photo: 'The photo', voice: 'The voice note', other: 'The attachment' },
    small: { photo: 'A small picture', voice: 'A rough copy of the voice note', other: 'The attachment' },
    text: 'The text',
    draft: {
      photo: 'A small picture follows after all texts, some minutes later or more',
      voice: 'A rough copy of the voice note follows after all texts, some minutes later or more',
      other: 'Files other than photos and voice notes go when the network is back',
    },
    on_its_way: (what, way) => `${what}: ${way}`,
    waiting: (what, to) => `${what} waits to go to ${to}`,
    arrived: (what, to) => `${what} has reached ${to}. The original follows when the network is back`,
    needs_fast: (what, to) => `${what} can’t go now. It goes to ${to} when the network is back`,
    no_program: (what, to) => `${what} goes to ${to} when the network is back: this server lacks the program to shrink it`,
    unreadable: (what, to) => `${what} can’t be shrunk. It goes to ${to} when the network is back`,
  },
  sketch: { photo: 'small picture', voice: 'low quality', cut: 'low quality, first minute only' },
}
