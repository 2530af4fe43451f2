import type { Refusals } from './table'

/** Refusals of calls, groups, conferences and video. */
export const talk: Refusals = {
  bad_call: [
    '请选择要呼叫或转接的对象；号码最多 32 位', 'Choose whom to call or transfer to. A number has at most 32 digits',
  ],
  digits_bad: ['号码含有不能拨出的字符', 'The number has characters that can’t be dialled'],
  emergency_number: [
    '这是紧急电话号码，只能由人直接拨打', 'This is an emergency number. Only a person may dial it, and directly',
  ],
  bad_deed: ['不能对通话做这项操作', 'That can’t be done to a call'],
  calls_full: ['线路已满，请稍后再拨', 'All lines are in use. Try again shortly'],
  line_taken: ['线路已让给更紧急的呼叫', 'A more urgent call has taken the line'],
  transfer: [
    '不能这样转接：须有两方在通话，两条外线只能由调度员接通',
    'This transfer isn’t possible. It needs two parties, and only a dispatcher joins two outside lines',
  ],
  power_low: ['本节点电量不足，已暂停电话', 'This node saves its battery, and makes no calls'],
  no_position: ['本站点还没有席位或调度员，没有人能接收', 'The site has no position or dispatcher yet to take this'],
  no_media_service: [
    '本节点没有开通浏览器音视频，请运维设置配置项 media.listen',
    'This node has no audio or video for browsers. Ask the operator to set media.listen',
  ],
  not_joined: ['请先加入这个通话', 'Join the conversation first'],
  call_failed: ['线路没有接通', 'The network didn’t put the call through'],
  'no_trunk trunk_unknown': ['没有可用的外线', 'No trunk leads outside'],
  trunk_unreachable: ['外线不通，请检查线路或网关', 'The trunk can’t be reached. Check the line or its gateway'],
  not_registered: ['分机已关机或不在线', 'The extension is switched off, or not connected'],
  number_refused: ['空号，或交换机限制呼叫此号码', 'The exchange doesn’t know the number, or bars it'],
  no_audio_port: ['这部卫星电话没有接音频，不能通话', 'This satellite phone has no audio port, so it can’t make calls'],
  call_changing: ['对方话机正在变更通话，请稍后再试', 'The telephone is changing the call itself. Try again shortly'],
  'call_over caller_gone': ['对方已挂断', 'The other side has hung up'],
  'bad_dialog no_ack': [
    '与话机的信令不完整，通话没能建立或接续',
    'The signalling with the telephone is incomplete, so the call can’t go on',
  ],
  registration_old: [
    '话机的注册请求已过时，请重启话机', 'The telephone’s registration is out of date. Restart the telephone',
  ],
  registrations_full: ['注册的话机过多', 'Too many telephones are registered'],
  'rtp_ports_used_up media_ports_used_up': [
    '服务器的媒体端口已用完，请运维扩大端口范围',
    'The server’s media ports are used up. Ask the operator to widen their range',
  ],
  bad_group_kind: ['没有这种通话组类型', 'There is no such kind of group'],
  bad_priority: ['优先级须为 0–7', 'A priority is 0 to 7'],
  bad_talk_limit: ['讲话时限须为 0–3600 秒', 'A talk limit is 0 to 3600 seconds'],
  group_twice: ['同一个通话组选了两次', 'A group is named twice'],
  too_many_groups: [
    '通话组过多：撤离令最多 64 个，席位最多 48 个', 'Too many groups: an order has at most 64, and a position 48',
  ],
  conference: [
    '这个组正在会商，不能在其中播报或点名',
    'A conference is held in this group, so it takes no announcement or roll-call',
  ],
  interrupted: ['播报多次被更紧急的讲话打断', 'More urgent talk interrupted the announcement again and again'],
  no_floor: ['通话组一直有人讲话，没能播报', 'The announcement didn’t get the floor in time'],
  speech_failed: ['已接通，但没能播放', 'The call was answered, but nothing could be said'],
  speech_stopped: ['还没开始播报就被停止', 'It was stopped before anything was said'],
  no_speech: ['本节点没有语音合成，不能朗读', 'This node has no voice to read it out'],
  bad_act: ['会商中没有这项操作', 'A conference has no such action'],
  bad_attendance: ['一次最多登记 100 名与会人员', 'At most 100 people are entered at once'],
  bad_chair: ['主席只能是一个人', 'A conference has one chair'],
  bad_conference: [
    '人数过多：主席人选最多 16 人，一次最多呼叫 500 人',
    'Too many people: at most 16 may chair, and 500 be called at once',
  ],
  bad_person: ['与会人员须有号码或有效的姓名', 'A participant needs a number or a valid name'],
  bad_source: ['请选择摄像机', 'Choose a camera'],
  codec_changed: ['视频编码已改变，请重新打开画面', 'The video’s coding has changed. Open the picture again'],
  codec_not_taken: ['这个浏览器不能播放此视频的编码', 'This browser can’t show the video’s codec'],
  viewer_full: ['同时打开的画面过多，请先关闭几个', 'Too many pictures are open. Close some first'],
  too_many_players: [
    '已有 32 路视频通过 HLS 播放，请先关闭几路', '32 sources are shown by HLS already. Close some first',
  ],
  clip_bad: ['录像的结束时间须晚于开始时间', 'The clip must end after it begins'],
  preset_unknown: ['预置位编号须为 1–255', 'A preset is a number from 1 to 255'],
  replay_not_begun: ['回放还没有开始，请稍候', 'The replay hasn’t begun yet. Wait a moment'],
  speed_bad: ['回放速度最高 32 倍', 'A replay runs at most 32 times as fast'],
  bad_pictures: ['调取画面须指明视频源和时间', 'A request for pictures needs a source and a time'],
  not_at_a_terminal: [
    '野外终端不能调取画面，请在站点操作', 'Pictures are asked for at a site, not at a field terminal',
  ],
  not_asked: ['没有向对方提出过这项请求', 'That wasn’t asked for'],
  'not_open request_answered': [
    '这项请求已有答复，或不由本站点答复', 'This request is answered already, or isn’t ours to answer',
  ],
  request_changed: ['对方站点已修改请求，请重新查看', 'The other site has changed its request. Look at it again'],
  'request_unknown overlay_unknown': ['这项请求或修改已不存在', 'That request or change is gone'],
}
