import type { Refusals } from './table'

/** Refusals of uploads, recordings, and files that can't be read. */
export const files: Refusals = {
  'bad_offset wrong_offset': [
    '上传的进度与服务器不一致，请重新上传', 'The upload is out of step with the server. Upload the file again',
  ],
  'too_short length_mismatch other_size': [
    '文件不完整，或大小与登记的不符，请重新上传', 'The file is incomplete, or its size has changed. Upload it again',
  ],
  'file_busy upload_busy': ['同一个文件正在传送，请稍候', 'The same file is being transferred. Wait a moment'],
  upload_unknown: ['这次上传已过期，请重新上传', 'The upload has expired. Upload the file again'],
  bad_range: ['请求的范围超出了文件的长度', 'The requested part lies outside the file'],
  file_here: ['服务器上已有这个文件', 'The server has this file already'],
  'file_nowhere files_not_here': [
    '能连上的节点都没有这个文件，请等其他节点恢复', 'No node that answers has this file. Wait for the other nodes',
  ],
  files_not_spread: [
    '文件还没能存到足够多的节点上，请稍后再试', 'The file isn’t on enough nodes yet. Try again shortly',
  ],
  bad_photo: [
    '照片读不出来或过大，须为不超过 2400 万像素的 JPEG 或 PNG',
    'The photo is unreadable or too large. It must be JPEG or PNG, of at most 24 megapixels',
  ],
  bad_quotes: ['表格中有不成对的引号', 'A quotation mark in the table has no partner'],
  damaged_workbook: ['工作簿已损坏，请打开后重新保存', 'The workbook is damaged. Open it and save it again'],
  large_workbook: ['工作簿内容过多，请分成几份', 'The workbook is too large. Split it'],
  large_cell: ['有单元格的文字超过 128 KB', 'A cell has more than 128 KB of text'],
  locked_workbook: ['工作簿有密码，请取消密码后另存', 'The workbook has a password. Save it without one'],
  'not_a_table web_table': [
    '这个文件不是表格，请另存为 .xlsx 或 CSV', 'This file is no table. Save it as .xlsx or CSV',
  ],
  old_workbook: [
    '这是旧格式的工作簿（.xls），请另存为 .xlsx', 'This is a workbook of the old kind (.xls). Save it as .xlsx',
  ],
  bad_xml: [
    '文件的 XML 格式有错，请向提供方索取正确的文件', 'The file’s XML is malformed. Ask its sender for a correct one',
  ],
  not_xml: ['文件是空的，或不是 XML', 'The file is empty, or isn’t XML'],
  xml_cut_off: ['文件不完整，请重新获取', 'The file is cut off. Get it again'],
  xml_dtd: [
    '文件含有 DOCTYPE 或实体声明，为安全起见不予读取',
    'The file has a DOCTYPE or declares entities, which isn’t allowed',
  ],
  xml_encoding: ['不支持文件的文字编码，请另存为 UTF-8', 'The file’s encoding isn’t supported. Save it as UTF-8'],
  xml_several: [
    '文件里有多份 XML 文档，请分别保存', 'The file has several XML documents. Save each in a file of its own',
  ],
  xml_too_deep: ['文件的 XML 嵌套超过 32 层', 'The file’s XML is nested more than 32 deep'],
  xml_too_large: ['XML 文件过大，或元素超过 20 万个', 'The XML file is too large, or has more than 200,000 elements'],
  needs_codec2: [
    '这段录音经窄带链路传来，服务器须安装 codec2 才能播放',
    'This recording came by a thin link. The server needs the package codec2 to play it',
  ],
  needs_vocoder: [
    '这是电台的数字语音，服务器须接声码器才能播放',
    'This is a radio’s digital speech. The server needs an external vocoder to play it',
  ],
  recording_damaged: ['这段录像已损坏', 'This recording is damaged'],
  'bad_burst bad_heard': ['录音的时间、通话组或收听记录无效', 'The recording’s time, groups or listeners are invalid'],
  burst_gone: ['这段录音已过保存期，已被删除', 'This recording was deleted after its retention time'],
  other_burst: ['这个编号属于另一段录音', 'This ID belongs to another recording'],
  object_unknown: ['没有这条消息或这段录音', 'There is no such message or recording'],
  bad_sketch: ['窄带语音或略图是空的，或超过 12 KB', 'The sketch for thin links is empty, or larger than 12 KB'],
  no_export: ['这台服务器不能导出复盘', 'This server can’t export reviews'],
  not_a_tile: ['地图服务器返回的不是地图，请核对其地址', 'The map server’s answer is no tile. Check its address'],
}
