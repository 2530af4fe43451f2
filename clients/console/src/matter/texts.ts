// Texts of matters: what is still owed to a person, or about an incident.
export const zh = {
  matter: {
    read: '已读', take_over: '改由我接手', pass: '转给同事', pass_to: '转给谁？请当面或用对讲告诉对方。', nobody: '现在没有其他值班员在线。',
    new: '新', new_n: '新 {n}', hear: '听最近一段讲话', stop: '停止播放', safe: '本人报平安，请核实后结束', safe_mark: '报平安',
    no_replies: '收不到回复',
    lacking: '{sites}还没有收到，请电话通知',
    end_what: '结果如何？结束后，所有席位都不再显示。', ending: '结束“{what}”：{result}', ended_by: '{by} 已结束',
    ended_already: '此事已由别人结束。您的结果会一并保存。',
    open: '未结束的事项 {n}', none: '没有未结束的求救或伤亡报告', untaken: '无人接手',
  },
}

export const en: typeof zh = {
  matter: {
    read: 'Mark read', take_over: 'Take over', pass: 'Pass on', pass_to: 'Who takes it? Tell them, too.',
    nobody: 'No other dispatcher is online.',
    new: 'New', new_n: '{n} new', hear: 'Play their latest words', stop: 'Stop playing',
    safe: 'The caller says they are safe. Check, then close', safe_mark: 'Says safe', no_replies: 'Can’t get replies',
    lacking: 'Not yet at {sites}: telephone them',
    end_what: 'It ends at every desk. Choose or type what came of it.', ending: 'Closing “{what}”: {result}',
    ended_by: 'Closed by {by}', ended_already: 'Somebody else has closed it. Your result is kept beside theirs.',
    open: 'Open matters: {n}', none: 'No open call for help or report of casualties', untaken: 'Not taken',
  },
}
