// Texts of the links on the working screen, and of a dark site's row.
export const zh = {
  links: {
    townships: '乡镇通信', title: '上下级通信', above: '上级', and: '、', all: '全部 {n} 处', others: '其余 {n} 处',
    state: {
      lost: '失联', dark: '中断', stalled: '收不到消息', untried: '无联系', by_files: '靠 U 盘', one_way: '单向，无回执',
      text: '仅文字', forwarded: '文字可通', speech: '可通话，无视频', video: '视频可通',
    },
    last_server: '仅剩一台服务器',
    seconds: '{n} 秒', minutes: '{n} 分钟', hours: '{n} 小时', days: '{n} 天',
    prompt: '消息即达', wait: '消息约 {time}', wait_unknown: '消息用时不明', urgent_only: '只传紧急消息',
    via: '经{sites}转发', heard: '最近联系 {at}', never: '还没有联系过', urgent: '{n} 件特急内容没有送到',
    left: '还可试：{list}', untried: '{bearer}（未试）', unanswered: '{bearer}（无应答）', stick: '送 U 盘',
    outdated: '读不到链路状态，正在重试', cuts_below: '更下级有 {n} 处通信中断',
    duty_room: '值班室', dial: '拨打', dial_who: '打{who}', write: '发消息', edits: '{n} 项跨站通话组修改待处理', no_number: '未登记该站值班电话',
    more_numbers: '该站另有 {n} 个号码未上报本站',
    ask_parent: '它的上级站点存有其电话',
  },
}

export const en: typeof zh = {
  links: {
    townships: 'Links', title: 'Links', above: 'above', and: ', ',
    all: '1 site: | All {n} sites:', others: '{n} other: | {n} others:',
    state: {
      lost: 'lost', dark: 'cut off', stalled: 'takes no messages', untried: 'silent', by_files: 'by USB stick',
      one_way: 'one way, no receipts', text: 'text only', forwarded: 'text', speech: 'speech, no video', video: 'video works',
    },
    last_server: 'one server left',
    seconds: '{n} s', minutes: '{n} min', hours: '{n} h', days: '{n} day | {n} days',
    prompt: 'texts at once', wait: 'a text takes {time}', wait_unknown: 'delay unknown', urgent_only: 'urgent texts only',
    via: 'via {sites}', heard: 'last heard at {at}', never: 'never heard',
    urgent: '1 flash item is undelivered | {n} flash items are undelivered',
    left: 'Also try: {list}', untried: '{bearer} (untried)', unanswered: '{bearer} (no answer)', stick: 'a USB stick',
    outdated: 'The links can’t be read. Retrying', cuts_below: '1 cut further down | {n} cuts further down',
    duty_room: 'duty room', dial: 'Dial', dial_who: 'Dial {who}', write: 'Write',
    more_numbers: 'We were not given {n} more number of the site | We were not given {n} more numbers of the site',
    edits: '1 edit of a shared group waits | {n} edits of shared groups wait',
    no_number: 'No telephone number is known',
    ask_parent: 'The site above it has its numbers',
  },
}
