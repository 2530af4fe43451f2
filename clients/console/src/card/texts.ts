// Texts of a person's card, and of the history.
export const zh = {
  card: {
    talk: '对讲', write: '消息', watch: '视频', live: '直播中', facts: '资料', history: '消息与话音', mobile: '手机号', devices: '设备',
    number: '号码 {n}', charging: '充电中', join: '加入通话组…', leave: '移出“{name}”', talk_in: '对此组讲话',
    no_talk: '没有可单独对讲的设备在线。请呼叫，或点其通话组讲话。', no_picture: '此人现在没有回传画面。',
    links: '链路状态', voice_note: '语音', unplayable: '无法播放，请下载',
  },
}

export const en: typeof zh = {
  card: {
    talk: 'Talk', write: 'Message', watch: 'Watch', live: 'Live', facts: 'Details', history: 'Messages and speech',
    mobile: 'Mobile', devices: 'Devices', number: 'No. {n}', charging: 'charging', join: 'Add to group…',
    leave: 'Remove from {name}', talk_in: 'Talk to this group', no_picture: 'This person isn’t sending video.',
    no_talk: 'No device for a private talk is online. Call, or talk in one of their groups.',
    links: 'Links', voice_note: 'Voice note', unplayable: 'Can’t be played: download it',
  },
}
